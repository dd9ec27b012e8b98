/** Tests with clients of etcd. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.etcd;
