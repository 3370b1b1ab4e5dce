using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace AkkaRaft.Tests.Metrics;

/// <summary>A histogram's value is its count.</summary>
internal sealed record Point(string Name, string Attributes, double Value, double Sum);

/// <summary>
/// What an application's OpenTelemetry collects of one cluster. Other tests' clusters are in this process.
/// </summary>
internal sealed class Collector : IDisposable
{
    public const string Alone = "listeners to the meter";

    readonly string _cluster;
    readonly List<MetricSnapshot> _exported = [];
    readonly MeterProvider _provider;

    public Collector(string cluster)
    {
        _cluster = cluster;
        _provider = Sdk.CreateMeterProviderBuilder().AddMeter("AkkaRaft").AddInMemoryExporter(_exported).Build();
    }

    public IReadOnlyList<Point> Collect()
    {
        _exported.Clear();
        _provider.ForceFlush().ShouldBeTrue();
        return [.. _exported.SelectMany(metric => metric.MetricPoints.Select(point => PointOf(metric, point)))
            .OfType<Point>()];
    }

    /// <summary>The values of an instrument, by its attributes.</summary>
    public Dictionary<string, double> Collect(string name) =>
        Collect().Where(point => point.Name == name).ToDictionary(point => point.Attributes, point => point.Value);

    public void Dispose() => _provider.Dispose();

    Point? PointOf(MetricSnapshot metric, MetricPoint point)
    {
        var attributes = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, text) in point.Tags) attributes.Add(key["akkaraft.".Length..], $"{text}");
        if (!attributes.Remove("cluster", out var cluster) || cluster != _cluster) return null;
        var (value, sum) = metric.MetricType switch
        {
            MetricType.LongSum => (point.GetSumLong(), 0),
            MetricType.LongGauge => (point.GetGaugeLastValueLong(), 0),
            MetricType.DoubleGauge => (point.GetGaugeLastValueDouble(), 0.0),
            MetricType.Histogram => (point.GetHistogramCount(), point.GetHistogramSum()),
            _ => throw new NotSupportedException($"{metric.Name} is a {metric.MetricType}."),
        };
        var told = string.Join(' ', attributes.Select(each => $"{each.Key}={each.Value}"));
        return new Point(metric.Name, told, value, sum);
    }
}
