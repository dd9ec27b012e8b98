package io.raftkv.client;

/** The blocking operations of a client, with another deadline than the client's default. */
record BlockingView(AsyncKv async) implements BlockingKv {}
