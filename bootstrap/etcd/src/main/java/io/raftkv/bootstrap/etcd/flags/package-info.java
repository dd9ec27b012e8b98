/**
 * The command line, variables and configuration file of etcd, translated into RaftKV's settings.
 */
package io.raftkv.bootstrap.etcd.flags;
