package io.raftkv.client.cli.io;

/** Numbers with their nouns. */
public final class Counts {
  private Counts() {}

  public static String keys(long count) {
    return count + (count == 1 ? " key" : " keys");
  }
}
