/** The management of users, API keys, roles and sessions. */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.account;
