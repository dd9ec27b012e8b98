/** The start of the server as the program {@code etcd}, and its {@code gateway} command. */
package io.raftkv.bootstrap.etcd;
