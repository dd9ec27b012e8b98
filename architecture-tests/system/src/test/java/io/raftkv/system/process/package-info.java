@org.jspecify.annotations.NullMarked
package io.raftkv.system.process;
