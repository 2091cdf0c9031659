using Quorum.Base.Running;

namespace Quorum.Features.Images;

/// <summary>Shares the planned, built and pushed images between the commands of a run.</summary>
internal static class ImageExtensions
{
    extension(StageContext context)
    {
        public DeployedImages DeployedImages => new(context.Aws.Ecs, context.Aws.Ssm, context.Settings);

        /// <summary>The folder of the Elasticsearch image. A run reads and checks it only once.</summary>
        /// <exception cref="StageException">The folder's content is invalid.</exception>
        public ImageSource ImageSource => context.GetOrCreate(() => PlannedImage.ReadSource(context.Settings));
    }

    extension(CommandRun run)
    {
        /// <summary>
        /// The Elasticsearch image to build. All stages share this object, so the image's source folder is read only once.
        /// </summary>
        public PlannedImage Image => run.Results.Images.Planned ??= new(run.Context);
    }

    extension(RunResults results)
    {
        public ImageResults Images => results.Section<ImageResults>();
    }
}
