/**
 * Records histories of clients' calls and replies, and checks them. One check is for
 * linearizability, key by key. The other compares the store's revisions with real time across all
 * keys.
 *
 * <p>The search is the algorithm of J. Wing and C. Gong, "Testing and verifying concurrent objects"
 * (1993). It remembers visited configurations as in G. Lowe, "Testing for linearizability" (2017).
 * It checks each key by itself, as in A. Horn and D. Kroening, "Faster linearizability checking via
 * P-compositionality" (2015).
 *
 * <p>Maven Central has no library that checks a history recorded elsewhere: Lincheck creates its
 * own scenarios, and OpenSearch's checker is a part of its test framework.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.history;
