/** Tests of clusters: creation, members, failover, partitions and failing disks. */
@org.jspecify.annotations.NullMarked
package io.raftkv.system.cluster;
