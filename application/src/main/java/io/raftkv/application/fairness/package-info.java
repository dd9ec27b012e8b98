/** The queues in which clients take turns while a node is overloaded. */
package io.raftkv.application.fairness;
