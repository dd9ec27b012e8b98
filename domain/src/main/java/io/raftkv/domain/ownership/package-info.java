/** The ranges that a group owns, the intents on its keys, and the journal of its transfers. */
@org.jspecify.annotations.NullMarked
package io.raftkv.domain.ownership;
