/** Decides when, and on which thread, requests are handled together. */
package io.raftkv.application.batching;
