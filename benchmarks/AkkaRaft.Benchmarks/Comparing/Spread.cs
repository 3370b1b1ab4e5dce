using System.Globalization;

namespace AkkaRaft.Benchmarks.Comparing;

internal sealed record Spread(double Median, double Lowest, double Highest)
{
    public static Spread? Of(IReadOnlyCollection<double> figures) =>
        figures.Count == 0 ? null : new Spread(MedianOf(figures), figures.Min(), figures.Max());

    public static double MedianOf(IEnumerable<double> figures)
    {
        double[] sorted = [.. figures.Order()];
        return sorted.Length == 0 ? double.NaN : (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    public string Times => string.Create(CultureInfo.InvariantCulture,
        $"{Median:0.00} x ({Lowest:0.00} to {Highest:0.00})");

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Median:0.00} ({Lowest:0.00} to {Highest:0.00})");
}
