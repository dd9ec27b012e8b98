/** A member of a cluster inside a Java service. Begin with {@link RaftKvMember}. */
@org.jspecify.annotations.NullMarked
package io.raftkv.member;
