package org.apache.ratis.rpc;

import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;

/**
 * The type of a transport that is given to Ratis as an object. Ratis itself finds transports by the
 * names of their classes, which another module would have to open for it.
 */
public final class InjectedRpcType implements RpcType {
  private static final String FACTORY = "raftkv.transport";

  /** Creates the type. Ratis calls this. */
  public InjectedRpcType() {}

  /** Makes a server with these settings use the transport. */
  public static void use(RpcFactory transport, RaftProperties properties, Parameters parameters) {
    RaftConfigKeys.Rpc.setType(properties, new InjectedRpcType());
    parameters.put(FACTORY, transport, RpcFactory.class);
  }

  @Override
  public String name() {
    return InjectedRpcType.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return parameters.getNonNull(FACTORY, RpcFactory.class);
  }
}
