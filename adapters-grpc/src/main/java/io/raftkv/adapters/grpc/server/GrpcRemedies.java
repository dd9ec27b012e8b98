package io.raftkv.adapters.grpc.server;

import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Remedy;

/**
 * Translates the remedy of a problem, its advice on what to do next, into the terms of the gRPC
 * API.
 */
public final class GrpcRemedies {
  private GrpcRemedies() {}

  /** Returns what happened and what to do next, for people. */
  public static String text(Problem problem) {
    return problem.text(GrpcRemedies::words);
  }

  private static String words(Remedy remedy) {
    return switch (remedy) {
      case NONE -> "";
      case AUTHENTICATE ->
          "send the metadata x-api-key, or authorization: Bearer with a token that"
              + " raftkv.v1.Access/Login gives";
      case SHOW_OWN_SCOPES -> "see raftkv.v1.Access/GetSelf for them";
      case LIST_MEMBERS -> "see raftkv.v1.Cluster/ListMembers before you retry";
    };
  }
}
