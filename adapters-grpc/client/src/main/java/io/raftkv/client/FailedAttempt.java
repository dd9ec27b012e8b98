package io.raftkv.client;

/**
 * A failed attempt of a call.
 *
 * @param endpoint the asked endpoint, as the client's settings name it
 * @param code the reason for the failure, for programs
 * @param message the reason for the failure, for people
 */
public record FailedAttempt(String endpoint, String code, String message) {}
