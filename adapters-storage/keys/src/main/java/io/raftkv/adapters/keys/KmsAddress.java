package io.raftkv.adapters.keys;

import io.raftkv.application.port.MasterKeys;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a key in AWS KMS.
 *
 * @param key the key's ARN or id, or an alias's ARN or name
 * @param region the region, if the key is given by an ARN
 * @param keyId the key's id, unless the key is given by an alias
 */
record KmsAddress(String key, Optional<String> region, Optional<String> keyId)
    implements SourceAddress {
  static final String PREFIX = "aws-kms:";

  private static final String ARN = "arn:aws[a-z-]*:kms:(?<region>[a-z0-9-]+):[0-9]{12}:";
  private static final String ID = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|mrk-[0-9a-f]{32}";
  private static final Pattern KEY = Pattern.compile("(?:" + ARN + "key/)?(?<id>" + ID + ")");
  private static final Pattern ALIAS = Pattern.compile("(?:" + ARN + ")?alias/[\\w/-]{1,250}");

  static KmsAddress parse(String key) {
    Matcher parts = KEY.matcher(key);
    if (parts.matches()) {
      return new KmsAddress(
          key, Optional.ofNullable(parts.group("region")), Optional.of(parts.group("id")));
    }
    parts = ALIAS.matcher(key);
    if (parts.matches()) {
      return new KmsAddress(key, Optional.ofNullable(parts.group("region")), Optional.empty());
    }
    throw new IllegalArgumentException(
        "aws-kms:KEY, with the ARN or id of a key, the ARN of an alias, or alias/NAME");
  }

  /**
   * Returns whether a master key may belong to this source. An alias may have pointed to any key.
   * Only the ids are compared, because the replicas of a multi-Region key have different ARNs.
   */
  boolean mayHave(String masterKey) {
    return masterKey.startsWith(PREFIX)
        && keyId.map(id -> masterKey.endsWith(":key/" + id)).orElse(true);
  }

  @Override
  public MasterKeys open(KeyEnvironment variables) {
    return new KmsKeys(this, variables);
  }

  @Override
  public String toString() {
    return PREFIX + key;
  }
}
