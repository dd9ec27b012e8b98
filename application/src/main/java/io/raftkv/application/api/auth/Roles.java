package io.raftkv.application.api.auth;

import io.raftkv.application.api.Caller;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.KeyRange;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Manages named roles, gives them to users, and enables and disables authentication. Each method
 * checks whether the caller may do what it asks for. Only admins may, and everybody while nobody
 * needs credentials.
 *
 * <p>Thread-safe; no method blocks. Futures complete normally, on any thread. A completed change is
 * in effect at this node.
 */
public interface Roles {
  /** Returns all named roles, ordered by name. */
  CompletableFuture<AccountReply<List<NamedRole>>> roles(Caller caller);

  /** Returns a named role. Users may see the roles that they have. */
  CompletableFuture<AccountReply<NamedRole>> role(Caller caller, String name);

  CompletableFuture<AccountReply<NamedRole>> add(
      Caller caller, String name, List<Permission> permissions);

  /** Deletes a named role, takes it from its users, and returns its name. */
  CompletableFuture<AccountReply<String>> delete(Caller caller, String name);

  /** Gives a named role a permission, which replaces its permission for the same range. */
  CompletableFuture<AccountReply<NamedRole>> grantPermission(
      Caller caller, String name, Permission permission);

  /** Takes the permission for exactly this range from a named role. */
  CompletableFuture<AccountReply<NamedRole>> revokePermission(
      Caller caller, String name, KeyRange range);

  /** Gives a user a named role. */
  CompletableFuture<AccountReply<User>> grantRole(Caller caller, UUID user, String role);

  /** Takes a named role from a user. */
  CompletableFuture<AccountReply<User>> revokeRole(Caller caller, UUID user, String role);

  /**
   * Makes all nodes require credentials from the moment of the reply. Needs a user with the name
   * root who is an admin.
   *
   * @return the auth revision
   */
  CompletableFuture<AccountReply<Long>> enableAuth(Caller caller);

  /**
   * Lets everybody in again, at all nodes. Refused if the configuration requires credentials.
   *
   * @return the auth revision
   */
  CompletableFuture<AccountReply<Long>> disableAuth(Caller caller);

  /** Returns whether credentials are required. Everybody may know that. */
  CompletableFuture<Status> status();

  /**
   * The state of access control.
   *
   * @param enabled whether callers need credentials
   * @param revision the number of changes of users and roles so far
   */
  record Status(boolean enabled, long revision) {}
}
