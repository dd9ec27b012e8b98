package io.raftkv.application.api.kv;

/** The reply to any {@link KvRequest} but a {@link KvRequest.PlainWrite}. */
public sealed interface KvReply
    permits ReadReply,
        PageReply,
        HistoryReply,
        ChangesReply,
        RevisionReply,
        SizesReply,
        TxnReply,
        OrderedTxnReply,
        RangeDeletionReply {}
