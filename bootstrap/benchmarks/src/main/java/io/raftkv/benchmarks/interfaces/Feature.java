package io.raftkv.benchmarks.interfaces;

/** A row of the comparison. The large input is {@link #LARGER} times the small one. */
enum Feature {
  PUT("put a value of N bytes", 7_000),
  GET("get it", 7_000),
  TTL("give it a time to live", 7_000),
  TRANSACTION("compare and put N keys", 1),
  LIST("list N keys with values", 370),
  KEYS("list them without values", 370),
  COUNT("count them", 370),
  PAST("list them at an old revision", 370),
  REPLAY("watch N old events", 370),
  INITIAL("watch, and first get N keys", 370),
  DIFF("diff of N keys", 370),
  USAGE("sum up N keys", 370),
  EXPORT("export N keys as YAML", 70),
  BACKUP("back up a store with N keys", 370),
  HISTORY("list N versions of a key", 23),
  CHANGES("list N changes", 23),
  LEASES("list N leases", 23),
  LOCKS("list N locks", 9),
  LOCK("take and release a lock beside N", 9),
  DELETION("delete a folder of N keys", 130),
  REVOCATION("end a lease of N keys", 130);

  static final int LARGER = 100;

  final String title;
  final int small;

  Feature(String title, int small) {
    this.title = title;
    this.small = small;
  }
}
