/** The agreement of etcd's former members on the one state with which their new cluster begins. */
package io.raftkv.adapters.raft.swap;
