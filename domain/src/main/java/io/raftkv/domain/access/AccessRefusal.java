package io.raftkv.domain.access;

/** The reason why the auth state refused a change that its sender was allowed to make. */
public enum AccessRefusal {
  /** Another user has the same name or id. */
  NAME_TAKEN,
  /** The user does not exist. */
  NO_SUCH_USER,
  /** The API key does not exist. */
  NO_SUCH_KEY,
  /** An API key with the same id or digest exists. */
  KEY_TAKEN,
  /** The change would leave no enabled admin. */
  LAST_ADMIN,
  /** The auth state has users, so the first user cannot be created. */
  USERS_EXIST,
  /** The auth state holds the largest number of users. */
  TOO_MANY_USERS,
  /** The user has the largest number of API keys. */
  TOO_MANY_KEYS,
  /** The password was changed after the old password had been checked. */
  PASSWORD_CHANGED,
  /** The user would be an admin with a limited scope. An admin's scope always includes all keys. */
  SCOPED_ADMIN,

  /** Another role has the same name. */
  ROLE_TAKEN,

  /** The named role does not exist. */
  NO_SUCH_ROLE,

  /** The user does not have the named role. */
  ROLE_NOT_GIVEN,

  /** The named role has no permission for exactly this range. */
  NO_SUCH_PERMISSION,

  /** The auth state holds the largest number of named roles. */
  TOO_MANY_ROLES,

  /** The named role would have too many permissions, or too large ones. */
  TOO_MANY_PERMISSIONS,

  /** The user has the largest number of named roles. */
  TOO_MANY_ROLES_OF_USER,

  /** Authentication cannot be enabled, because there is no enabled user with the name root. */
  NO_ROOT_USER,

  /** Authentication cannot be enabled, because the user root is no admin. */
  ROOT_IS_NO_ADMIN,

  /** The user root and its role root must stay as long as authentication is enabled. */
  ROOT_IS_NEEDED,

  /** The user's privileges are no longer those that the sender has read. */
  USER_CHANGED
}
