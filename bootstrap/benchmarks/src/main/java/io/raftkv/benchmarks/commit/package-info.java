/** Compares group commit, for several numbers of writers, with bare syncs on the same disk. */
package io.raftkv.benchmarks.commit;
