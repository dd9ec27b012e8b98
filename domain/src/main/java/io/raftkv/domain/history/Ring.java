package io.raftkv.domain.history;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A list that grows at its end and shrinks at its beginning in constant time. Not thread-safe. */
final class Ring<T> extends AbstractList<T> implements RandomAccess {
  private List<@Nullable T> slots = new ArrayList<>();
  private int first;

  /**
   * Returns the index of the first element that passes a test which all later ones pass, or the
   * size.
   */
  static <T> int search(List<T> list, Predicate<T> passes) {
    int low = 0;
    int high = list.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (passes.test(list.get(middle))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  @Override
  public T get(int index) {
    return Objects.requireNonNull(slots.get(first + index));
  }

  @Override
  public T set(int index, T element) {
    return Objects.requireNonNull(slots.set(first + index, element));
  }

  @Override
  public int size() {
    return slots.size() - first;
  }

  @Override
  public boolean add(T element) {
    return slots.add(element);
  }

  @Override
  public T removeFirst() {
    T removed = get(0);
    slots.set(first++, null);
    if (first > size()) {
      slots = new ArrayList<>(slots.subList(first, slots.size()));
      first = 0;
    }
    return removed;
  }
}
