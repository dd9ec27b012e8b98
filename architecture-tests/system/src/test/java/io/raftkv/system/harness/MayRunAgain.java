package io.raftkv.system.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test with real processes that continuous integration repeats once if it fails.
 *
 * <p>Tests of correctness never get this mark: linearizability, lost writes, recovery, restores,
 * data folders and access. If such a test fails once in a thousand runs, the product is at fault
 * until the failure has been explained.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("may-run-again")
public @interface MayRunAgain {}
