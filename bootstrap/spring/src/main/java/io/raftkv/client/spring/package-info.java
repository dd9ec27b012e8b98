/** A client from Spring Boot's properties, its health indicator, and properties from the store. */
@org.jspecify.annotations.NullMarked
package io.raftkv.client.spring;
