using System.Collections.Concurrent;
using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Calls the hooks of a running node's parts (<c>INodeFeature</c>). Frequent hooks go only to the features that
/// implement them, and a message or effect goes first to the feature that last accepted its type.
/// </summary>
internal sealed class FeatureSet
{
    static readonly ConcurrentDictionary<Type, string[]> Hooks = [];

    readonly Dictionary<Type, INodeFeature> _routes = [];

    INodeFeature[] _all = [], _beforeEffects = [], _afterEffects = [], _onTick = [], _onApplied = [],
        _afterMessage = [];

    // A batch of proposals or reads yields a run of effects of one type.
    (Type? Type, INodeFeature Handler) _lastEffect;

    /// <summary>In the order in which their hooks run.</summary>
    public IReadOnlyList<INodeFeature> Features => _all;

    /// <summary>The names of the hooks that a class of features implements.</summary>
    public static string[] HooksOf(Type feature) => Hooks.GetOrAdd(feature, static type =>
    {
        var map = type.GetInterfaceMap(typeof(INodeFeature));
        return [.. map.InterfaceMethods.Where((_, i) => map.TargetMethods[i].DeclaringType != typeof(INodeFeature))
            .Select(hook => hook.Name)];
    });

    public void Register(params INodeFeature[] features)
    {
        _all = features;
        var byHook = features.SelectMany(feature => HooksOf(feature.GetType()).Select(hook => (hook, feature)))
            .ToLookup(pair => pair.hook, pair => pair.feature);
        _beforeEffects = [.. byHook[nameof(INodeFeature.BeforeEffects)]];
        _afterEffects = [.. byHook[nameof(INodeFeature.AfterEffects)]];
        _onTick = [.. byHook[nameof(INodeFeature.OnTick)]];
        _onApplied = [.. byHook[nameof(INodeFeature.OnApplied)]];
        _afterMessage = [.. byHook[nameof(INodeFeature.AfterMessage)]];
    }

    /// <returns>False if no feature accepts the message.</returns>
    public bool OnMessage(object message, IActorRef sender)
    {
        if (_routes.TryGetValue(message.GetType(), out var usual) && usual.OnMessage(message, sender)) return true;
        foreach (var feature in _all)
        {
            if (feature == usual || !feature.OnMessage(message, sender)) continue;
            _routes[message.GetType()] = feature;
            return true;
        }

        return false;
    }

    public void OnEffect(Effect effect)
    {
        var type = effect.GetType();
        var usual = type == _lastEffect.Type ? _lastEffect.Handler : _routes.GetValueOrDefault(type);
        _lastEffect = (type, usual?.OnEffect(effect) == true ? usual : _routes[type] = FindHandler(effect, usual));
    }

    public void Start() => Array.ForEach(_all, feature => feature.Start());

    public void BeforeEffects(Input input, IReadOnlyList<Effect> effects)
    {
        foreach (var feature in _beforeEffects) feature.BeforeEffects(input, effects);
    }

    public void AfterEffects() => Array.ForEach(_afterEffects, static feature => feature.AfterEffects());

    public void OnTick() => Array.ForEach(_onTick, static feature => feature.OnTick());

    public void OnApplied(EntriesApplied applied)
    {
        foreach (var feature in _onApplied) feature.OnApplied(applied);
    }

    public void OnRestored(SnapshotRestored restored) => Array.ForEach(_all, feature => feature.OnRestored(restored));

    public void AfterMessage() => Array.ForEach(_afterMessage, static feature => feature.AfterMessage());

    public void OnLeadershipLost(string why) => Array.ForEach(_all, feature => feature.OnLeadershipLost(why));

    /// <summary>Features delay the stop one at a time: those after the first that does are not asked yet.</summary>
    public TimeSpan? DelayStop(Action resume) =>
        _all.Select(feature => feature.DelayStop(resume)).FirstOrDefault(delay => delay is not null);

    public void Close(string why)
    {
        OnLeadershipLost(why);
        Array.ForEach(_all, feature => feature.Close(why));
    }

    public RaftStatus AddTo(RaftStatus status) => _all.Aggregate(status, (sum, feature) => feature.AddTo(sum));

    INodeFeature FindHandler(Effect effect, INodeFeature? declined) =>
        Array.Find(_all, feature => feature != declined && feature.OnEffect(effect))
        ?? throw new ArgumentOutOfRangeException(nameof(effect), effect, "No feature handles this effect.");
}
