/** The starter for Spring Boot 3.5 and 4. */
@org.jspecify.annotations.NullMarked
open module io.raftkv.client.spring {
  requires transitive io.raftkv.client;
  requires transitive spring.boot;
  requires transitive spring.boot.autoconfigure;
  requires spring.beans;
  requires transitive spring.context;
  requires spring.core;
  requires static micrometer.core;
  requires static spring.boot.actuator;
  requires static spring.boot.health;
  requires static spring.jcl;
  requires static transitive org.jspecify;

  exports io.raftkv.client.spring;
}
