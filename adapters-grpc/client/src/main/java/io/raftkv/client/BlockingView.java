package io.raftkv.client;

/** The operations of a client with a deadline of their own. */
record BlockingView(AsyncKv async) implements BlockingKv {}
