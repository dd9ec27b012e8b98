/** Tests of parsers with malformed input, which is made from valid samples and a seed. */
@org.jspecify.annotations.NullMarked
package io.raftkv.testkit.fuzz;
