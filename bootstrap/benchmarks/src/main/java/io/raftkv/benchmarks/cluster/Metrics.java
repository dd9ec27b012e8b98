package io.raftkv.benchmarks.cluster;

/**
 * The metrics of a server, in Prometheus's text format.
 *
 * @param text the whole text
 */
public record Metrics(String text) {
  /** Returns the sum of a metric's series with these labels, or 0 if no series has them. */
  double sum(String name, String labels) {
    return text.lines()
        .filter(line -> line.startsWith(name) && line.contains(labels))
        .filter(line -> line.charAt(name.length()) == ' ' || line.charAt(name.length()) == '{')
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  /**
   * Returns the bytes that a JVM has allocated, to a region of its heap. The counter grows only at
   * a collection, so the eden is added.
   */
  double allocatedBytes() {
    return sum("jvm_gc_memory_allocated_bytes_total") + sum("jvm_memory_used_bytes", "Eden Space");
  }

  /** Returns the sum of all series of a metric. */
  public double sum(String name) {
    return sum(name, "");
  }
}
