package io.raftkv.adapters.storage.offline;

/** Receives the progress of a long task, on the thread that does the work. */
public interface Progress {
  Progress NONE =
      new Progress() {
        @Override
        public void expect(long bytes) {}

        @Override
        public void advance(long bytes) {}
      };

  /** Announces the approximate number of bytes that will be read in total. */
  void expect(long bytes);

  /** Reports that this many more bytes have been read. */
  void advance(long bytes);
}
