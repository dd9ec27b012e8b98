package io.raftkv.application.archive;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;

/**
 * Files that continue each other, and so belong to one history, with the backup before them. A
 * chain has several branches if a copy of the store has written to it.
 */
record Branch(Chain chain, BaseBackup base, List<ChangeFile> files) {
  /** Returns those of these ordered files that no other one continues. */
  static List<ChangeFile> ends(List<ChangeFile> files) {
    List<ChangeFile> ends = new ArrayList<>();
    for (ChangeFile file : files) {
      ends.removeIf(file::continues);
      ends.add(file);
    }
    return ends;
  }

  /** Returns a list of all branches, for a message. Blocks. */
  static String describeAll(Archive archive) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Chain chain : archive.chains()) {
      for (ChangeFile end : ends(chain.allFiles())) {
        text.append(text.isEmpty() ? "" : ";")
            .append(" --branch ")
            .append(id(end))
            .append(" ends at ")
            .append(Instant.ofEpochMilli(end.millis()));
        try {
          long revision = chain.header(end).to().revision();
          text.append(", revision ").append(revision);
        } catch (BrokenChainException e) {
          text.append(": ").append(e.getMessage());
        }
      }
    }
    return text.toString();
  }

  private static String id(ChangeFile file) {
    return HexFormat.of().toHexDigits(file.id());
  }

  /** Returns the one branch that has the file with this id. Blocks. */
  static Branch find(Archive archive, String id) throws IOException {
    for (Chain chain : archive.chains()) {
      List<ChangeFile> all = chain.allFiles();
      List<ChangeFile> found = List.of();
      for (ChangeFile end : ends(all)) {
        List<ChangeFile> files = leadingTo(end, all);
        if (files.stream().anyMatch(file -> id(file).equals(id))) {
          if (!found.isEmpty()) {
            throw new IOException(
                "the branch " + id + " has split; choose again:" + describeAll(archive));
          }
          found = files;
        }
      }
      if (!found.isEmpty()) {
        return new Branch(chain, firstBackup(archive, chain, found), found);
      }
    }
    throw new IOException("there is no branch " + id + "; choose one:" + describeAll(archive));
  }

  private static List<ChangeFile> leadingTo(ChangeFile end, List<ChangeFile> all) {
    List<ChangeFile> newestFirst = new ArrayList<>(List.of(end));
    for (ChangeFile file : all.reversed()) {
      if (newestFirst.getLast().continues(file)) {
        newestFirst.add(file);
      }
    }
    return List.copyOf(newestFirst.reversed());
  }

  /** Returns the backup that was stored first. The other store may have added a later one. */
  private static BaseBackup firstBackup(Archive archive, Chain chain, List<ChangeFile> files)
      throws IOException {
    List<BaseBackup> backups = new ArrayList<>(archive.backups(chain));
    backups.sort(Comparator.comparingLong(BaseBackup::storedMillis));
    for (BaseBackup backup : backups) {
      if (chain.seek(files, backup.position()) != null) {
        return backup;
      }
    }
    throw new IOException("no full backup leads to that branch in " + chain.folder().describe());
  }
}
