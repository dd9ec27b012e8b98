/** The starter of a member for Spring Boot 3.5 and 4. */
@org.jspecify.annotations.NullMarked
open module io.raftkv.member.spring {
  requires static micrometer.core;
  requires static transitive org.jspecify;
  requires transitive io.raftkv.client.spring;
  requires transitive io.raftkv.member;
  requires spring.beans;
  requires transitive spring.core;

  exports io.raftkv.member.spring;
}
