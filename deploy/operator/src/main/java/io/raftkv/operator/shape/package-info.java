/** The Kubernetes objects that make up a cluster, as functions of its spec. */
@org.jspecify.annotations.NullMarked
package io.raftkv.operator.shape;
