using System.Runtime.CompilerServices;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>The JSON of a wrapper around a list. If the state holds that list too, both still share it.</summary>
internal sealed class ListViewForm<TView, T>(JsonForms forms, Func<IList<T>, TView> wrap) : JsonForm<TView>
    where TView : class, IEnumerable<T>
{
    const string Of = "~view";

    static readonly Func<TView, IList<T>> ListOf = StandardConverters.Inner<TView, IList<T>>("Items");

    readonly bool _isView = RepeatedObjects.IsView(typeof(TView));
    readonly SequenceForm<TView, T> _elements = new(forms.Declared<T>(), items => wrap(items));

    public override void Write(JsonOutput output, TView value)
    {
        if (output.Seen?.WouldSplit(ListOf(value), _isView) == true) throw new RepeatedObjectException(ListOf(value));
        if (output.Identities is { } identities && ListOf(value) is var list && output.Types.Data.Admits(list.GetType())
            && identities.IsShared(list)) output.WriteNamed(Of, forms.Declared<IList<T>>(), list);
        else _elements.Write(output, value);
    }

    // Any other list may run the application's code when it is enumerated. The compiler generates the lists of
    // collection expressions.
    public override bool TryWrite(ref DirectWriter writer, TView value) =>
        ListOf(value).GetType() is var list
        && (list == typeof(List<T>) || list.IsArray || list.IsDefined(typeof(CompilerGeneratedAttribute), false))
        && writer.Seen?.WouldSplit(ListOf(value), _isView) != true && _elements.TryWrite(ref writer, value);

    public override bool TryRead(ref DirectReader reader, out TView value) => _elements.TryRead(ref reader, out value);

    public override TView Read(ref Utf8JsonReader reader, JsonInput input)
    {
        if (input.Identities is null || !Wrapped.TryOpen(ref reader, Of)) return _elements.Read(ref reader, input);
        input.Enter();
        var view = wrap(forms.Declared<IList<T>>().Read(ref reader, input));
        input.Leave();
        Wrapped.End(ref reader, typeof(TView));
        return view;
    }
}
