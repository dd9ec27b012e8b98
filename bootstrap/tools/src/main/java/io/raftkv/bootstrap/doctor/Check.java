package io.raftkv.bootstrap.doctor;

import java.util.List;

/**
 * One check of {@code raftkv doctor}, which disturbs no running server and changes nothing. It may
 * block for seconds.
 */
interface Check {
  /** Returns the findings, at least one. */
  List<Finding> check();
}
