package io.raftkv.operator.api;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/** The custom resource for a user of a cluster, with its credentials in a Secret. */
@Group("raftkv.io")
@Version("v1alpha1")
public final class RaftKVUser extends CustomResource<UserSpec, UserStatus> implements Namespaced {
  private static final long serialVersionUID = 1;

  /** Returns the user's name in the store. */
  public String username() {
    return getSpec().username().isEmpty() ? getMetadata().getName() : getSpec().username();
  }

  /** Returns the name of the Secret with the credentials. */
  public String secretName() {
    return getSpec().secretName().isEmpty() ? getMetadata().getName() : getSpec().secretName();
  }
}
