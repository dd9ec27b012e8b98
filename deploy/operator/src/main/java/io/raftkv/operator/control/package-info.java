/** The reconcilers, which observe Kubernetes and the nodes, carry out steps, and report. */
@org.jspecify.annotations.NullMarked
package io.raftkv.operator.control;
