package io.raftkv.application.api.admin;

/**
 * A problem that an operator should solve, although the node may still serve.
 *
 * @param code a stable code for programs
 * @param message a sentence for people: the problem, and what to do
 * @param sinceMillis when the problem began, in milliseconds since the epoch
 */
public record Alarm(String code, String message, long sinceMillis) {}
