package io.raftkv.embedded;

import io.raftkv.application.port.backup.BackupStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * A target of backups that passes each call to another. Override what your test changes. A
 * continuous backup also writes to the results of {@link #folder}, which are not wrapped.
 */
public class ForwardingBackupStore implements BackupStore {
  private final BackupStore delegate;

  /** Creates a wrapper that changes nothing. */
  public ForwardingBackupStore(BackupStore delegate) {
    this.delegate = delegate;
  }

  @Override
  public String describe() {
    return delegate.describe();
  }

  @Override
  public List<Stored> list() throws IOException {
    return delegate.list();
  }

  @Override
  public void write(String name, Content content) throws IOException {
    delegate.write(name, content);
  }

  @Override
  public InputStream read(String name) throws IOException {
    return delegate.read(name);
  }

  @Override
  public void remove(String name) throws IOException {
    delegate.remove(name);
  }

  @Override
  public BackupStore folder(String name) {
    return delegate.folder(name);
  }

  @Override
  public List<String> names(String after) throws IOException {
    return delegate.names(after);
  }
}
