/** The account of which clients and keys cause a node's load. */
package io.raftkv.application.load;
