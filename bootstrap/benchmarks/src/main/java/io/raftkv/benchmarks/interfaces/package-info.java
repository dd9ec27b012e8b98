/** Times each feature through each interface that has it, with a small and a large input. */
package io.raftkv.benchmarks.interfaces;
