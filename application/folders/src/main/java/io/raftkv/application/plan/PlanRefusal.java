package io.raftkv.application.plan;

/**
 * The reason why a plan must not be written.
 *
 * @param code a word for programs, which never changes
 * @param message a text for people
 */
public record PlanRefusal(String code, String message) {}
