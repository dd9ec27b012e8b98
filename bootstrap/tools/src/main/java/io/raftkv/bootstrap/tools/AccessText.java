package io.raftkv.bootstrap.tools;

import io.raftkv.domain.access.AccessChange;

/** The text of changes to the directory of users: what they concern, but no password hashes. */
final class AccessText {
  private AccessText() {}

  /** Returns the kind of the change, in one word. */
  static String kind(AccessChange change) {
    return switch (change) {
      case AccessChange.CreateFirstAdmin _ -> "found";
      case AccessChange.ResetAdmin _ -> "reset_admin";
      case AccessChange.AddUser _ -> "add_user";
      case AccessChange.DeleteUser _ -> "delete_user";
      case AccessChange.SetRole _ -> "set_role";
      case AccessChange.SetScope _ -> "set_scope";
      case AccessChange.SetDisabled _ -> "set_disabled";
      case AccessChange.SetPassword _ -> "set_password";
      case AccessChange.AddKey _ -> "add_api_key";
      case AccessChange.DeleteKey _ -> "delete_api_key";
      case AccessChange.Revoke _ -> "revoke_token";
      case AccessChange.RecordKeyUse _ -> "note_use";
      case AccessChange.AddRole _ -> "add_role";
      case AccessChange.DeleteRole _ -> "delete_role";
      case AccessChange.GrantPermission _ -> "grant_permission";
      case AccessChange.RevokePermission _ -> "revoke_permission";
      case AccessChange.GrantRole _ -> "grant_role";
      case AccessChange.RevokeRole _ -> "revoke_role";
      case AccessChange.EnableAuth _ -> "demand_credentials";
      case AccessChange.DisableAuth _ -> "end_demand";
    };
  }

  /** Returns the users, keys or tokens that the change concerns. */
  static String object(AccessChange change) {
    return switch (change) {
      case AccessChange.CreateFirstAdmin create -> "user=" + create.admin().id();
      case AccessChange.ResetAdmin reset -> "name=" + reset.admin().name();
      case AccessChange.AddUser add -> "user=" + add.user().id() + " name=" + add.user().name();
      case AccessChange.DeleteUser delete -> "user=" + delete.userId();
      case AccessChange.SetRole set -> "user=" + set.userId() + " role=" + set.role();
      case AccessChange.SetScope set -> "user=" + set.userId() + " scope=" + set.scope();
      case AccessChange.SetDisabled set -> "user=" + set.userId() + " disabled=" + set.disabled();
      case AccessChange.SetPassword set -> "user=" + set.userId();
      case AccessChange.AddKey add -> "api_key=" + add.key().id() + " user=" + add.key().userId();
      case AccessChange.DeleteKey delete -> "api_key=" + delete.keyId();
      case AccessChange.Revoke revoke ->
          "token=" + revoke.token().id() + " user=" + revoke.token().userId();
      case AccessChange.RecordKeyUse note -> "api_keys=" + note.uses().size();
      case AccessChange.AddRole add -> "role=" + add.role().name();
      case AccessChange.DeleteRole delete -> "role=" + delete.name();
      case AccessChange.GrantPermission grant ->
          "role=" + grant.role() + " permission=" + grant.permission().type();
      case AccessChange.RevokePermission revoke -> "role=" + revoke.role();
      case AccessChange.GrantRole grant -> "user=" + grant.userId() + " role=" + grant.role();
      case AccessChange.RevokeRole revoke -> "user=" + revoke.userId() + " role=" + revoke.role();
      case AccessChange.EnableAuth _, AccessChange.DisableAuth _ -> "";
    };
  }
}
