package io.raftkv.adapters.keys;

import io.raftkv.application.port.MasterKeys;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The master keys of AWS KMS. The SDK's classes are loaded by the first call that needs KMS. */
final class KmsKeys implements MasterKeys {
  private final KmsAddress address;
  private final KeyEnvironment variables;
  private @Nullable KmsConnection connection;

  KmsKeys(KmsAddress address, KeyEnvironment variables) {
    this.address = address;
    this.variables = variables;
  }

  @Override
  public Wrapped wrap(byte[] dataKey) throws IOException {
    return ServiceCall.run(address, ServiceCall.DEADLINE, () -> connection().encrypt(dataKey));
  }

  @Override
  public Optional<byte[]> unwrap(Wrapped wrapped) throws IOException {
    if (!address.mayHave(wrapped.masterKey())) {
      return Optional.empty();
    }
    return Optional.of(
        ServiceCall.run(
            address, ServiceCall.DEADLINE, () -> connection().decrypt(wrapped.ciphertext())));
  }

  /** Returns the connection. It is kept, because it caches the credentials of a role. */
  private synchronized KmsConnection connection() throws IOException {
    if (connection == null) {
      connection = new KmsConnection(address, variables);
    }
    return connection;
  }

  @Override
  public String describe() {
    return address.toString();
  }

  @Override
  public boolean isRemote() {
    return true;
  }
}
