/** The parts of the Markdown report: tables, figures with units, and the machine. */
package io.raftkv.benchmarks.report;
