/** The validation and the results of plain and ordered transactions in one group. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.txn;
