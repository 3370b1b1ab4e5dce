using System.Collections;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Decodes a scan's row only when it is used. LINQ's <c>Count</c>, <c>Any</c> and <c>Skip</c> do not read
/// <c>Current</c>, so they decode nothing that they pass.
/// </summary>
internal sealed class DecodedRows<T>(IEnumerable<Row> rows, Func<Row, T> decode) : IEnumerable<T>
{
    public IEnumerator<T> GetEnumerator() => new Enumerator(rows.GetEnumerator(), decode);

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    sealed class Enumerator(IEnumerator<Row> rows, Func<Row, T> decode) : IEnumerator<T>
    {
        T _current = default!;
        bool _isDue;

        public T Current
        {
            get
            {
                if (_isDue) (_current, _isDue) = (decode(rows.Current), false);
                return _current;
            }
        }

        object? IEnumerator.Current => Current;

        public bool MoveNext() => _isDue = rows.MoveNext();

        public void Reset() => throw new NotSupportedException();

        public void Dispose() => rows.Dispose();
    }
}
