/** The starter of a member for Spring Boot. */
@org.jspecify.annotations.NullMarked
package io.raftkv.member.spring;
