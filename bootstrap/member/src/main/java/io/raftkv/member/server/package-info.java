/** The server's classes inside this module's jar, and the calls into them. */
@org.jspecify.annotations.NullMarked
package io.raftkv.member.server;
