/**
 * The entry point of all benchmarks. Each benchmark prints a section of the report in Markdown. The
 * page docs/benchmarks.md explains what is measured, and why in this way.
 */
package io.raftkv.benchmarks;
