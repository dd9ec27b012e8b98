/** The libraries with which a member reaches S3 and AWS KMS. The member finds them by itself. */
@org.jspecify.annotations.NullMarked
module io.raftkv.member.aws {
  requires static org.jspecify;
}
