package io.raftkv.bootstrap.etcd.convert;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;

/** A protobuf message of etcd, read by the numbers of its fields. Absent fields are empty or 0. */
record ProtoFields(UnknownFieldSet fields) {
  static ProtoFields of(ByteString bytes) throws InvalidProtocolBufferException {
    return new ProtoFields(UnknownFieldSet.parseFrom(bytes));
  }

  List<Long> numbers(int field) {
    return fields.getField(field).getVarintList();
  }

  long number(int field) {
    return numbers(field).isEmpty() ? 0 : numbers(field).getLast();
  }

  ByteString bytes(int field) {
    return ByteString.copyFrom(fields.getField(field).getLengthDelimitedList());
  }

  ProtoFields message(int field) throws InvalidProtocolBufferException {
    return of(bytes(field));
  }
}
