package io.raftkv.testkit;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A file system of a few MiB that is mounted for a test. Only root can mount it. */
public final class SmallDisk implements AutoCloseable {
  private final Path folder;

  private SmallDisk(Path folder) {
    this.folder = folder;
  }

  /** Creates the folder, and mounts a file system in memory there. Skips the test if that fails. */
  public static SmallDisk mount(Path folder, int mebibytes)
      throws IOException, InterruptedException {
    Files.createDirectories(folder);
    String failure =
        run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", folder.toString());
    return failure.isEmpty()
        ? new SmallDisk(folder)
        : abort("only root can mount a tmpfs, and mounting failed: " + failure);
  }

  /**
   * Creates the folder, and mounts a file system there that can be frozen, unlike one in memory.
   * Skips the test if there is no loop device.
   *
   * @param image the new file that contains the file system
   */
  public static SmallDisk mountImage(Path image, Path folder, int mebibytes)
      throws IOException, InterruptedException {
    Files.createDirectories(folder);
    String failure = run("truncate", "-s", mebibytes + "M", image.toString());
    if (failure.isEmpty()) {
      failure = run("mkfs.ext4", "-q", image.toString());
    }
    if (failure.isEmpty()) {
      failure = run("mount", "-o", "loop", image.toString(), folder.toString());
    }
    return failure.isEmpty()
        ? new SmallDisk(folder)
        : abort("only root can mount an image, and mounting failed: " + failure);
  }

  /** Freezes the file system: writes to it hang until {@link #thaw}. */
  public void freeze() throws IOException, InterruptedException {
    control("-f");
  }

  /** Thaws the file system, so that hanging writes continue. */
  public void thaw() throws IOException, InterruptedException {
    control("-u");
  }

  private void control(String how) throws IOException, InterruptedException {
    String failure = run("fsfreeze", how, folder.toString());
    if (!failure.isEmpty()) {
      throw new IOException(failure);
    }
  }

  public Path folder() {
    return folder;
  }

  /** Changes the size of the mounted file system. */
  public void resize(int mebibytes) throws IOException, InterruptedException {
    String failure = run("mount", "-o", "remount,size=" + mebibytes + "m", folder.toString());
    if (!failure.isEmpty()) {
      throw new IOException(failure);
    }
  }

  /** Runs a command. Returns its output if the command failed, or else an empty string. */
  private static String run(String... command) throws IOException, InterruptedException {
    Process process;
    try {
      process = new ProcessBuilder(List.of(command)).redirectErrorStream(true).start();
    } catch (IOException notFound) {
      return notFound.toString();
    }
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return process.waitFor() == 0 ? "" : "exit code " + process.exitValue() + " " + output.strip();
  }

  @Override
  public void close() throws IOException {
    try {
      if (!run("umount", folder.toString()).isEmpty()) {
        String failure = run("umount", "-l", folder.toString()); // even if a process still uses it
        if (!failure.isEmpty()) {
          throw new IOException(folder + " stays mounted: " + failure);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(folder + " stays mounted", e);
    }
  }
}
