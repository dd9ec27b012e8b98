/** The id and the message by which the history links the writes of one command. */
package io.raftkv.domain.label;
