/**
 * JMH benchmarks of single parts: the store within one process, the codec, snapshots and access
 * control.
 *
 * <p>JMH generates subclasses of the benchmark classes and sets their parameters by name. It calls
 * the methods annotated with {@code Setup} before it measures.
 */
package io.raftkv.benchmarks.micro;
