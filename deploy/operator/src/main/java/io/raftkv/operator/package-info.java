/** The program that runs RaftKV clusters under Kubernetes. */
@org.jspecify.annotations.NullMarked
package io.raftkv.operator;
