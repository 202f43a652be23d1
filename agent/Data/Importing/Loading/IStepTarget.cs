namespace MySqlHa.Importing;

/// <summary>Tries or runs the steps of a dump. Throws <see cref="ImportException"/>.</summary>
internal interface IStepTarget
{
    /// <summary>The columns of the step's table after all earlier steps; empty: they are unknown.</summary>
    Task<KnownColumn[]> ColumnsAsync(Step step);

    /// <summary>The step's text is valid only until this returns.</summary>
    Task TakeAsync(Step step);
}
