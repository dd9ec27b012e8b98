package io.raftkv.application.load;

/** The part of a cost by which a report is sorted. */
public enum LoadOrder {
  COST,
  REQUESTS,
  BYTES,
  SCANNED,
  EVENTS;

  long of(Cost cost) {
    return switch (this) {
      case COST -> cost.weight();
      case REQUESTS -> cost.requests();
      case BYTES -> cost.bytes();
      case SCANNED -> cost.keys();
      case EVENTS -> cost.events();
    };
  }
}
