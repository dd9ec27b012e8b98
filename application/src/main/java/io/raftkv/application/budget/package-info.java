/** The node's limits on the memory for requests, responses and unread events. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.budget;
