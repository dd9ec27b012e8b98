package io.raftkv.benchmarks.size;

import java.nio.file.Path;

/**
 * The figures that are measured of both servers. Times are in ns.
 *
 * @param emptyStart the start of an empty server
 * @param empty the memory of an empty server
 * @param load the time to write all keys
 * @param loaded the memory after the load
 * @param restart the start with all data, from a snapshot if the server has one
 * @param restarted the memory after the restart
 * @param snapshot the time to make a snapshot
 * @param snapshotBytes the size of the snapshot
 * @param dataBytes the size of all files in the data folder
 */
record Footprint(
    RunningServer.Start emptyStart,
    Memory empty,
    double load,
    Memory loaded,
    RunningServer.Start restart,
    Memory restarted,
    double snapshot,
    double snapshotBytes,
    double dataBytes) {
  /**
   * The extent of the measurement.
   *
   * @param keys the number of keys
   * @param repetitions the number of runs of each measurement whose median is reported
   * @param folder the folder that holds the data folders
   */
  record Plan(int keys, int repetitions, Path folder) {}
}
